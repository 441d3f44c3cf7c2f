/// Runs pods in containers, with existing programs: `runc` runs them, `skopeo` and `umoci` download
/// and unpack images, CNI plug-ins connect the pods, and `slirp4netns` connects them to the outside.
///
/// All mounts, routes and firewall rules are in namespaces of the agent. So the machine stays as it
/// is, and the kernel removes them when their last process ends.
@NullMarked
package io.althing.agent.node.oci;

import org.jspecify.annotations.NullMarked;
