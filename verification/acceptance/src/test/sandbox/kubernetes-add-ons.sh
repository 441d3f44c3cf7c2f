# The names of Services and local volumes, for the cluster of start-kubernetes.

# Prints the names of all Services, and of the pods behind headless Services, as a hosts file.
service_hosts() {
    kubectl get services,endpointslices --all-namespaces --output=json | jq --raw-output '
        def domain: "\(.metadata.namespace).svc.cluster.local";
        .items[] | if .kind == "Service" then
            select(.spec.clusterIP != "None") | "\(.spec.clusterIP) \(.metadata.name).\(domain)"
        else
            select(.metadata.labels["service.kubernetes.io/headless"])
            | "\(.metadata.labels["kubernetes.io/service-name"]).\(domain)" as $service
            | .endpoints[]? | select(.conditions.ready)
            | "\(.addresses[0]) \(if .hostname then "\(.hostname).\($service)" else "" end) \($service)"
        end'
}

follow_services() {
    while sleep 2; do
        service_hosts >hosts.new && ! cmp -s hosts.new hosts && mv hosts.new hosts && kill -HUP "$(<dnsmasq.pid)"
    done
}

start_dns() {
    touch hosts
    daemon dns dnsmasq --keep-in-foreground --conf-file=/dev/null --no-resolv --no-hosts --local=/#/ --user=root \
        --listen-address=192.0.2.1 --bind-interfaces "--addn-hosts=$SANDBOX/hosts" "--pid-file=$SANDBOX/dnsmasq.pid"
    export -f service_hosts follow_services
    daemon services bash -o pipefail -c follow_services
    # Programs on the node then resolve the same short names as pods.
    echo 'search svc.cluster.local cluster.local' >>/etc/resolv.conf
}

# Creates more empty volumes than a test claims. A volume is never used twice. That of a claim is in volumes/NAME.
start_volumes() {
    local number
    for number in {1..20}; do
        mkdir -p "volumes/local-$number"
        cat <<END
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: local-$number}
spec:
  accessModes: [ReadWriteOnce]
  capacity: {storage: 16Gi}
  local: {path: "$SANDBOX/volumes/local-$number"}
  nodeAffinity:
    required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: Exists}]}]}
END
    done | kubectl create --validate=false --filename=- >/dev/null
}
