# Objects that BuiltinKindsTest sends to Althing and to kube-apiserver. After the creation, the field `then` lists merge
# patches, and `status` is written to its subresource. The test adds `apiVersion`, and the name if there is none.
parts:
- &containers [{name: app, image: "app:1", command: [run]}]
- &selector {matchLabels: {app: web}}
- &template {metadata: {labels: {app: web}}, spec: {containers: *containers}}
- &once {spec: {restartPolicy: Never, containers: *containers}}
- &webhook {name: a.example.com, clientConfig: {service: {namespace: a, name: b}}, sideEffects: None,
    admissionReviewVersions: [v1], rules: [{apiGroups: [none.example.com], apiVersions: [v1], resources: [things], operations: [CREATE]}]}
cases:
- {kind: Namespace, metadata: {name: kinds-other}, then: [{spec: {finalizers: [a.io/b]}}]}
- {kind: Namespace, metadata: {name: Not_Valid}}
- {kind: Namespace, metadata: {name: with.dot}}
- {kind: ConfigMap, data: {a: b}, binaryData: {c: ZA==}, immutable: true, then: [{data: {a: c}, immutable: false}]}
- {kind: ConfigMap, metadata: {name: Upper, labels: {"a b": "-", "/x": ""}}, data: {"a/b": c, "..x": d}}
- {kind: Secret, stringData: {a: b}, data: {a: eA==, c: eA==}, then: [{type: other}]}
- {kind: Secret, type: kubernetes.io/tls, stringData: {tls.crt: x}}
- {kind: Secret, type: kubernetes.io/basic-auth}
- {kind: ServiceAccount, imagePullSecrets: [{name: a}]}
- {kind: Lease, spec: {holderIdentity: me, leaseDurationSeconds: 4}, then: [{spec: {leaseDurationSeconds: 0, leaseTransitions: -1}}]}
- {kind: Event, involvedObject: {kind: Pod, namespace: kinds, name: p}, reason: Why, message: " What ", type: Normal, count: 3,
    source: {component: test, host: h}, firstTimestamp: "2001-01-01T00:00:00Z"}
- {kind: Event, involvedObject: {kind: Pod, namespace: other, name: p}}
- {kind: Event, apiVersion: events.k8s.io/v1, regarding: {kind: Pod, namespace: kinds, name: p}, reason: Why, note: What, type: Normal,
    action: Do, reportingController: a.io/b, reportingInstance: c, eventTime: "2001-01-01T00:00:00.000001Z"}
- kind: Node
  metadata: {labels: {node-role.kubernetes.io/worker: ""}}
  spec: {unschedulable: true, taints: [{key: node.kubernetes.io/not-ready, effect: NoSchedule}]}
  status: {capacity: {cpu: 0.5}, addresses: [{type: InternalIP, address: 10.0.0.1}], conditions: [{type: Ready, status: "False"}]}
- kind: Pod
  spec: {containers: *containers}
  then:
  - {spec: {activeDeadlineSeconds: 9, containers: [{name: app, image: "app:2", imagePullPolicy: IfNotPresent, command: [run]}]}}
  - {spec: {activeDeadlineSeconds: 10}}
  - {spec: {restartPolicy: Never}}
  - {spec: {tolerations: [{operator: Exists}]}}
- kind: Pod
  spec:
    hostNetwork: true
    schedulingGates: [{name: a}]
    readinessGates: [{conditionType: a.io/b}]
    volumes: [{name: a}, {name: b, secret: {secretName: s}}, {name: c, hostPath: {path: /tmp}},
      {name: d, projected: {sources: [{downwardAPI: {items: [{path: n1, fieldRef: {fieldPath: metadata.name}}]}}]}}]
    containers:
    - name: app
      image: host:5000/app
      ports: [{containerPort: 80}]
      resources: {limits: {cpu: 0.5, memory: 1024Mi}}
      readinessProbe: {httpGet: {port: 80}}
      livenessProbe: {grpc: {port: 81}}
      env: [{name: A, valueFrom: {resourceFieldRef: {resource: limits.cpu}}}]
  then: [{spec: {schedulingGates: [{name: b}]}}, {spec: {nodeSelector: {a: b}}}]
- kind: Pod
  spec: {initContainers: [{name: side, image: a, restartPolicy: Always}, {name: init, image: a, resources: {requests: {cpu: 1}}}], containers: *containers}
  status:
    initContainerStatuses:
    - {name: side, started: true, ready: true, state: {running: {}}}
    - {name: init, restartCount: 2, state: {waiting: {reason: CrashLoopBackOff}}, lastState: {terminated: {exitCode: 1, finishedAt: "2001-01-01T00:00:00Z"}}}
- kind: Pod
  spec: {containers: [{name: a, image: a}, {name: b, image: b}]}
  status: {phase: Running, podIP: 10.0.0.1, containerStatuses: [{name: a, ready: true, state: {running: {}}}, {name: b, restartCount: 1, state: {terminated: {exitCode: 3}}}]}
- {kind: Pod, spec: {}}
- {kind: Pod, spec: {priorityClassName: absent, containers: *containers}}
- kind: Pod
  spec:
    restartPolicy: Sometimes
    dnsPolicy: Other
    hostname: A
    activeDeadlineSeconds: 0
    nodeSelector: {a: "b c"}
    initContainers: [{name: app, image: a, readinessProbe: {exec: {command: [a]}}}]
    volumes: [{name: a, configMap: {name: c, items: [{key: k, path: ../x}, {path: /x, mode: 512}]}}, {name: b, emptyDir: {}, secret: {secretName: s}}]
    containers:
    - {name: Bad_Name, imagePullPolicy: Maybe, ports: [{name: a--b, containerPort: 70000, protocol: HTTP}, {hostPort: 1}, {containerPort: 1, hostPort: 1}]}
    - name: app
      image: a
      env: [{name: "a=b"}, {name: b, value: c, valueFrom: {secretKeyRef: {name: a, key: b}}}, {name: c, valueFrom: {fieldRef: {fieldPath: status.phase}}}]
      volumeMounts: [{name: absent, mountPath: /a}, {name: absent, mountPath: /a}]
      resources: {requests: {cpu: 2, memory: -1, gpu: 1}, limits: {cpu: 1}}
      livenessProbe: {successThreshold: 2, periodSeconds: -1}
      readinessProbe: {exec: {}, tcpSocket: {port: 1}}
      startupProbe: {httpGet: {port: 0}}
- kind: Pod
  spec:
    containers: *containers
    tolerations: [{value: a}, {key: a, operator: Exists, value: b}, {key: a, effect: NoSchedule, tolerationSeconds: 1}, {key: a, effect: Bad}]
    topologySpreadConstraints: [{whenUnsatisfiable: Maybe}]
    affinity:
      nodeAffinity:
        requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: []}
        preferredDuringSchedulingIgnoredDuringExecution: [{weight: 101, preference: {matchExpressions: [{key: a, operator: Gt}, {key: a, operator: Like}]}}]
      podAffinity:
        requiredDuringSchedulingIgnoredDuringExecution: [{labelSelector: {matchExpressions: [{key: a, operator: In}, {key: a, operator: Exists, values: [b]}]}}]
- {kind: PodTemplate, template: *template}
- kind: Service
  spec: {selector: {app: web}, ports: [{port: 80}], sessionAffinity: ClientIP}
  then:
  - {spec: {type: NodePort, sessionAffinity: None, ports: [{port: 80, nodePort: 30080}]}}
  - {spec: {ports: [{port: 81, targetPort: http}], clusterIP: null}}
  - {spec: {type: ClusterIP}}
  - {spec: {clusterIP: None}}
  - {spec: {type: ExternalName, externalName: example.com}}
- {kind: Service, spec: {clusterIP: None, selector: {app: web}}}
- {kind: Service, spec: {type: LoadBalancer, ports: [{port: 80, nodePort: 30081}]}}
- {kind: Service, metadata: {name: 1st}, spec: {}}
- {kind: Service, spec: {type: ExternalName}}
- {kind: Service, spec: {externalTrafficPolicy: Local, selector: {a: "b c"}, ports: [{port: 0, protocol: HTTP}, {name: A, port: 80, nodePort: 30001, targetPort: "8080"}]}}
- {kind: Endpoints, subsets: [{addresses: [{ip: 10.0.0.1}, {ip: 10.0.0.2}], ports: [{name: a, port: 1}, {name: b, port: 2}]}]}
- {kind: Endpoints, subsets: [{ports: [{port: 0}]}]}
- {kind: EndpointSlice, addressType: IPv4, ports: [{port: 80}], endpoints: [{addresses: [10.0.0.1]}], then: [{endpoints: [{addresses: []}]}]}
- kind: Deployment
  spec: {selector: *selector, template: *template}
  then:
  - {spec: {replicas: 3}}
  - {metadata: {annotations: {a: b}}}
  - {spec: {selector: {matchLabels: {app: other}}}}
  - {spec: {strategy: {type: Recreate}}}
  - {spec: {strategy: {rollingUpdate: {maxSurge: 0, maxUnavailable: "0%"}}}}
  - {spec: {strategy: {rollingUpdate: {maxSurge: many, maxUnavailable: "101%"}}}}
  - {spec: {replicas: -1, minReadySeconds: 600, template: {spec: {restartPolicy: Never, activeDeadlineSeconds: 1}}}}
- {kind: Deployment, spec: {template: *template}}
- {kind: Deployment, spec: {selector: {}, template: *template}}
- {kind: ReplicaSet, spec: {selector: *selector, template: *template}, status: {replicas: 2, readyReplicas: 1}}
- {kind: ReplicationController, spec: {template: *template}}
- {kind: DaemonSet, spec: {selector: *selector, template: *template}}
- kind: StatefulSet
  spec:
    selector: *selector
    template: {metadata: {labels: {app: web}}, spec: {containers: [{name: app, image: a, volumeMounts: [{name: a, mountPath: /a}]}]}}
    volumeClaimTemplates: [{metadata: {name: a}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}]
  then: [{spec: {serviceName: other}}]
- {kind: Job, spec: {template: *once}, then: [{spec: {completions: 2}}, {spec: {parallelism: 2, suspend: true}}, {spec: {template: {spec: {nodeSelector: {a: b}}}}}]}
- {kind: Job, metadata: {labels: {a: b}}, spec: {parallelism: 3, template: *once}, status: {succeeded: 1}}
- {kind: Job, spec: {parallelism: 1, backoffLimit: -1, completionMode: Indexed, template: *template}}
- kind: CronJob
  spec: {schedule: "*/5 * * * *", jobTemplate: {spec: {template: *once}}}
  then: [{spec: {schedule: "", concurrencyPolicy: Some}}, {spec: {timeZone: Mars/Base}}, {spec: {schedule: "* * *"}}]
- {kind: Role, rules: [{apiGroups: [""], resources: [pods], verbs: [get]}], then: [{rules: [{}, {verbs: [get], nonResourceURLs: [/a]}]}]}
- {kind: ClusterRole, metadata: {name: "a:b"}}
- kind: RoleBinding
  roleRef: {kind: Role, name: a}
  subjects: [{kind: User, name: u}, {kind: Group, name: g}, {kind: ServiceAccount, name: s, namespace: n1}]
  then: [{roleRef: {name: b}}]
- {kind: ClusterRoleBinding, roleRef: {kind: Role}, subjects: [{kind: ServiceAccount, name: s}, {kind: Robot}]}
- {kind: MutatingWebhookConfiguration, webhooks: [*webhook]}
- {kind: ValidatingWebhookConfiguration, webhooks: [*webhook]}
- {kind: PriorityClass, metadata: {name: high}, value: 7, then: [{value: 8}]}
- {kind: Pod, spec: {priorityClassName: high, containers: *containers}}
- {kind: HorizontalPodAutoscaler, spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: a}, maxReplicas: 3}}
- {kind: HorizontalPodAutoscaler, apiVersion: autoscaling/v1, spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: a}, maxReplicas: 3, targetCPUUtilizationPercentage: 50}}
- {kind: PodDisruptionBudget, spec: {minAvailable: 1, selector: *selector}}
- {kind: PersistentVolume, spec: {capacity: {storage: 1Gi}, accessModes: [ReadWriteOnce, ReadOnlyMany], hostPath: {path: /a}}}
- {kind: PersistentVolumeClaim, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}
- {kind: StorageClass, provisioner: a.io/b, then: [{reclaimPolicy: Delete}]}
- {kind: CSIDriver, spec: {}}
- {kind: Ingress, spec: {rules: [{host: a.io, http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: a, port: {number: 1}}}}]}}]}}
- {kind: IngressClass, spec: {controller: a.io/b, parameters: {apiGroup: a.io, kind: K, name: n1}}}
- {kind: NetworkPolicy, spec: {podSelector: *selector, egress: [{ports: [{port: 1}]}]}}
- {kind: RuntimeClass, handler: a}
- {kind: LimitRange, spec: {limits: [{type: Container, max: {cpu: 2}, min: {memory: 1}}]}}
- {kind: ResourceQuota, metadata: {annotations: {althing.io/unenforced: 'true'}}, spec: {hard: {pods: 9}}}
