/// Compares Althing's Kubernetes API with kube-apiserver on etcd.
@NullMarked
package io.althing.bench.kubernetes;

import org.jspecify.annotations.NullMarked;
