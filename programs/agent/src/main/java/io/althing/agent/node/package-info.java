/// The node agent, `althing agent --node`. It makes a machine a Kubernetes node, and does the work
/// of the kubelet and of kube-proxy. It runs pods as plain processes, or with `--containers` from
/// their images.
///
/// `NodeHeartbeat` registers the Node and renews its Lease. After the first registration,
/// `NodeAgent` watches the pods of the node, and all Services, EndpointSlices and NetworkPolicies.
/// `NodePods` starts a worker for each pod, and `PodReporter` writes the pod's status back. Members
/// fetch container logs from `NodeLogServer`.
///
/// Pods and the proxy keep running with the last known objects while no member is reachable.
@NullMarked
package io.althing.agent.node;

import org.jspecify.annotations.NullMarked;
