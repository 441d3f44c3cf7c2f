# Tests of the alerts that need a long or a rare fault. Run them with `promtool test rules alerts-test.yml`.
rule_files: [alerts.yml]
tests:
  - interval: 1m
    input_series:
      - {series: 'althing_feature_quota_bytes{job="althing",feature="redis"}', values: 100x40}
      - {series: 'althing_feature_quota_used_bytes{job="althing",feature="redis"}', values: 85x19 100x20}
      - {series: 'althing_feature_quota_bytes{job="althing",feature="etcd"}', values: 100x40}
      - {series: 'althing_feature_quota_used_bytes{job="althing",feature="etcd"}', values: 10x40}
      - {series: 'althing_feature_until_full_seconds{job="althing",feature="etcd"}', values: 7200x40}
      - {series: 'althing_feature_until_full_seconds{job="althing",feature="tasks"}', values: 900000x40}
      - {series: 'althing_disk_until_full_seconds{job="althing",directory="data"}', values: 900000x19 7200x20}
    promql_expr_test:
      - expr: count by (alertname, feature) (ALERTS{alertstate="firing",alertname=~".*(Quota|Feature|Disk).*"})
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="AlthingQuotaNear",feature="redis"}', value: 1}
          - {labels: '{alertname="AlthingQuotaFillingUp",feature="etcd"}', value: 1}
      - expr: count by (alertname, feature) (ALERTS{alertstate="firing",alertname=~".*(Feature|Disk).*"})
        eval_time: 35m
        exp_samples:
          - {labels: '{alertname="AlthingFeatureFull",feature="redis"}', value: 1}
          - {labels: '{alertname="AlthingDiskFillingUp"}', value: 1}
  # The backup is lost after 30 minutes. The second member is a follower.
  - interval: 1m
    input_series:
      - {series: 'althing_backup_last_success_timestamp_seconds{job="althing",instance="m1"}', values: 0+60x29 0x10}
      - {series: 'althing_backup_last_success_timestamp_seconds{job="althing",instance="m2"}', values: 0x40}
      - {series: 'althing_backup_failures_total{job="althing",instance="m1"}', values: 0x29 1x10}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertname=~".*Backup.*"})
        eval_time: 29m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing",alertname=~".*Backup.*"})
        eval_time: 36m
        exp_samples:
          - {labels: '{alertname="AlthingBackupOutOfDate"}', value: 1}
          - {labels: '{alertname="AlthingBackupFailing"}', value: 1}
  # The follower of etcd stops after 10 minutes. That of consul is late, and that of zookeeper makes its first copy.
  # The second member is behind.
  - interval: 1m
    input_series:
      - {series: 'althing_migration_report_age_seconds{job="althing",instance="m1",name="etcd"}', values: 1x9 60+60x10}
      - {series: 'althing_migration_report_age_seconds{job="althing",instance="m2",name="etcd"}', values: 100+60x20}
      - {series: 'althing_migration_lag_seconds{job="althing",instance="m1",name="etcd"}', values: 1x9 60+60x10}
      - {series: 'althing_migration_report_age_seconds{job="althing",instance="m1",name="consul"}', values: 1x20}
      - {series: 'althing_migration_lag_seconds{job="althing",instance="m1",name="consul"}', values: 1x9 60+60x10}
      - {series: 'althing_migration_report_age_seconds{job="althing",instance="m1",name="zookeeper"}', values: 1x20}
      - {series: 'althing_migration_lag_seconds{job="althing",instance="m1",name="zookeeper"}', values: 0+60x20}
      - {series: 'althing_migration_phase{job="althing",instance="m1",name="zookeeper",phase="copying"}', values: 1x20}
    promql_expr_test:
      - expr: count by (alertname, name) (ALERTS{alertname=~".*Migration.*"})
        eval_time: 9m
        exp_samples: []
      - expr: count by (alertname, name) (ALERTS{alertstate="firing",alertname=~".*Migration.*"})
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="AlthingMigrationFollowerGone",name="etcd"}', value: 1}
          - {labels: '{alertname="AlthingMigrationBehind",name="consul"}', value: 1}
  # The heap of m1 is collected regularly, and that of m2 stays full. Redis fails often, and DNS is almost unused.
  - interval: 1m
    input_series:
      - {series: 'jvm_memory_max_bytes{job="althing",instance="m1"}', values: 100x30}
      - {series: 'jvm_memory_used_bytes{job="althing",instance="m1"}', values: 95x6 40 95x6 40 95x6 40 95x6}
      - {series: 'jvm_memory_max_bytes{job="althing",instance="m2"}', values: 100x30}
      - {series: 'jvm_memory_used_bytes{job="althing",instance="m2"}', values: 95x30}
      - {series: 'jvm_gc_collection_seconds_total{job="althing",instance="m1",gc="young"}', values: 0+1x30}
      - {series: 'jvm_gc_collection_seconds_total{job="althing",instance="m2",gc="young"}', values: 0+30x30}
      - {series: 'althing_protocol_requests_total{job="althing",protocol="redis"}', values: 0+600x30}
      - {series: 'althing_protocol_errors_total{job="althing",protocol="redis"}', values: 0+60x30}
      - {series: 'althing_protocol_requests_total{job="althing",protocol="etcd"}', values: 0+60000x30}
      - {series: 'althing_protocol_errors_total{job="althing",protocol="etcd"}', values: 0+60x30}
      - {series: 'althing_protocol_requests_total{job="althing",protocol="dns"}', values: 0+1x30}
      - {series: 'althing_protocol_errors_total{job="althing",protocol="dns"}', values: 0+1x30}
      - {series: 'althing_user_slowed_recently{job="althing",user="shop:team"}', values: 3x30}
      - {series: 'althing_user_slowed_recently{job="althing",user="bank:team"}', values: 0x15 3 0x15}
    promql_expr_test:
      - expr: count by (alertname, instance, protocol, user) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="AlthingHeapNearlyFull",instance="m2"}', value: 1}
          - {labels: '{alertname="AlthingGarbageCollectionBusy",instance="m2"}', value: 1}
          - {labels: '{alertname="AlthingProtocolErrors",protocol="redis"}', value: 1}
          - {labels: '{alertname="AlthingTeamThrottled",user="shop:team"}', value: 1}
          - {labels: '{alertname="AlthingNotScraped"}', value: 1}
  # Prometheus knows two of three members, and one of these targets is not a member at all.
  - interval: 1m
    input_series:
      - {series: 'up{job="althing",instance="m1"}', values: 1x30}
      - {series: 'up{job="althing",instance="other"}', values: 1x30}
      - {series: 'etcd_server_has_leader{job="althing",instance="m1"}', values: 1x30}
      - {series: 'althing_members{job="althing",instance="m1",role="voter"}', values: 3x30}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="AlthingMemberNotScraped"}', value: 1}
          - {labels: '{alertname="AlthingMetricsMissing",instance="other"}', value: 1}
