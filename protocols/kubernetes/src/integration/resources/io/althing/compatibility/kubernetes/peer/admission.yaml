# The cases of AdmissionDifferentialTest. Each change is a merge patch for this pod, its container, or both.
restricted: {metadata: {name: p}, spec: {securityContext: {runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}}}
container: {name: a, image: a, securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}}
changes:
- {}
- {pod: {spec: {securityContext: null}}, container: {securityContext: null}}
- {pod: {spec: {securityContext: null}}, container: {securityContext: {runAsNonRoot: true, seccompProfile: {type: Localhost, localhostProfile: a}}}}
- {pod: {spec: {securityContext: {seccompProfile: null}, os: {name: windows}}}, container: {securityContext: null}}
- {pod: {spec: {hostNetwork: true, volumes: [{name: v, hostPath: {path: /}}]}}, container: {ports: [{containerPort: 1}]}}
- {pod: {spec: {hostPID: true}}}
- {pod: {spec: {hostIPC: true}}}
- {pod: {spec: {volumes: [{name: v, nfs: {server: a, path: /a}}]}}}
- {pod: {spec: {volumes: [{name: a}, {name: b, secret: {secretName: a}}, {name: c, csi: {driver: a.io}}, {name: d, persistentVolumeClaim: {claimName: a}}]}}}
- {pod: {spec: {securityContext: {runAsNonRoot: false}}}, container: {securityContext: {runAsNonRoot: true}}}
- {pod: {spec: {securityContext: {runAsUser: 0}}}}
- {pod: {spec: {securityContext: {seccompProfile: {type: Unconfined}}}}}
- {pod: {spec: {securityContext: {appArmorProfile: {type: Unconfined}}}}}
- {pod: {spec: {securityContext: {seLinuxOptions: {type: container_engine_t, level: s0}}}}}
- {pod: {spec: {securityContext: {sysctls: [{name: kernel.msgmax, value: '1'}]}}}}
- {pod: {spec: {securityContext: {sysctls: [{name: net.ipv4.tcp_syncookies, value: '1'}]}}}}
- {pod: {spec: {securityContext: {sysctls: [{name: net.ipv4.ip_local_reserved_ports, value: '1'}]}}}}
- {pod: {spec: {securityContext: {sysctls: [{name: net.ipv4.tcp_fin_timeout, value: '1'}]}}}}
- {pod: {spec: {securityContext: {sysctls: [{name: net.ipv4.tcp_rmem, value: '1'}]}}}}
- {pod: {spec: {hostNetwork: true, securityContext: {windowsOptions: {hostProcess: true}}}}}
- {pod: {metadata: {annotations: {container.apparmor.security.beta.kubernetes.io/a: unconfined}}}}
- {pod: {metadata: {annotations: {container.apparmor.security.beta.kubernetes.io/a: localhost/a}}}}
- {pod: {metadata: {annotations: {seccomp.security.alpha.kubernetes.io/pod: unconfined}}, spec: {securityContext: {seccompProfile: null}}}}
- {pod: {spec: {hostUsers: false}}, container: {securityContext: {procMount: Unmasked, runAsUser: 0}}}
- {container: {securityContext: {privileged: true, allowPrivilegeEscalation: true}}, list: initContainers}
- {container: {securityContext: {capabilities: {add: [NET_BIND_SERVICE]}}}}
- {container: {securityContext: {capabilities: {add: [CHOWN]}}}}
- {container: {securityContext: {capabilities: {add: [NET_RAW]}}}}
- {container: {securityContext: {capabilities: {drop: [all]}}}}
- {container: {securityContext: {runAsNonRoot: false, seccompProfile: {type: Unconfined}}}}
- {container: {securityContext: {seLinuxOptions: {user: a}}}}
- {container: {ports: [{containerPort: 1, hostPort: 1}]}}
- {container: {livenessProbe: {tcpSocket: {host: a, port: 1}}}}
- {container: {lifecycle: {preStop: {httpGet: {host: a, port: 1}}}}}
limitRange:
  metadata: {name: a}
  spec:
    limits:
    - {type: Container, min: {cpu: 100m}, max: {cpu: '2'}, default: {cpu: '1'}, defaultRequest: {cpu: 500m, memory: 1Mi}, maxLimitRequestRatio: {cpu: '4'}}
    - {type: Pod, max: {cpu: 2500m}}
amounts:
- {}
- {container: {resources: {limits: {cpu: '2'}}}}
- {container: {resources: {limits: {cpu: 2001m}}}}
- {container: {resources: {limits: {cpu: 99m}}}}
- {container: {resources: {requests: {cpu: 250m}}}}
- {container: {resources: {requests: {cpu: 249m}}}}
- {container: {resources: {requests: {cpu: 1500m}}}}
- {container: {resources: {limits: {cpu: '2'}}}, list: initContainers}
- {container: {resources: {limits: {cpu: '2'}}, restartPolicy: Always}, list: initContainers}
- {container: {resources: {limits: {cpu: '2'}}}, pod: {spec: {containers: [{name: b, image: b}]}}}
policy:
  metadata: {name: sizes}
  spec:
    matchConstraints:
      resourceRules: [{apiGroups: [''], apiVersions: [v1], operations: [CREATE], resources: [configmaps]}]
      excludeResourceRules: [{apiGroups: [''], apiVersions: [v1], operations: ['*'], resources: ['*'], resourceNames: [excluded]}]
    matchConditions: [{name: a, expression: "request.name != 'skipped'"}]
    variables:
    - {name: size, expression: int(object.data.size)}
    - {name: isSmall, expression: variables.size < 10}
    - {name: unused, expression: object.data.absent}
    validations:
    - {expression: variables.isSmall, messageExpression: "string(variables.size) + ' in ' + namespaceObject.metadata.name"}
    - {expression: variables.size != 1, message: not one, reason: Forbidden}
    - {expression: variables.size != 2 && oldObject == null}
binding:
  metadata: {name: sizes}
  spec: {policyName: sizes, validationActions: [Deny], matchResources: {namespaceSelector: {matchLabels: {policed: 'yes'}}}}
configMaps:
- {metadata: {name: a}, data: {size: '10'}}
- {metadata: {name: a}, data: {size: '1'}}
- {metadata: {name: a}, data: {size: '2'}}
- {metadata: {name: a}, data: {size: '3'}}
- {metadata: {name: excluded}, data: {size: '10'}}
- {metadata: {name: skipped}}
approvals:
- {path: /status, status: {conditions: [{type: Approved, status: 'True'}]}}
- {path: /status, status: {conditions: [{type: Denied, status: 'True'}]}}
- {path: '', status: {conditions: [{type: Approved, status: 'True'}]}}
- {path: /approval, status: {conditions: [{type: Approved, status: 'False'}]}}
- {path: /approval, status: {conditions: [{type: Approved, status: 'True'}, {type: Denied, status: 'True'}]}}
- {path: /approval, status: {conditions: [{type: Approved, status: 'True'}]}}
- {path: /approval, status: {conditions: [{type: Denied, status: 'True'}]}}
- {path: /status, status: {conditions: null}}
- {path: /status, status: {conditions: [{type: Approved, status: 'False'}]}}
- {path: /status, status: {conditions: [{type: Approved, status: 'True'}, {type: Failed, status: 'True'}]}}
- {path: /status, status: {conditions: [{type: Approved, status: 'True'}]}}
request: |
  -----BEGIN CERTIFICATE REQUEST-----
  MIGLMD8CAQAwDDEKMAgGA1UEAwwBYTAqMAUGAytlcAMhAKeFTJ+iZKGO9IW6wZSd
  k3DxEyQxH9ic5IK+TEpajX4AoAAwBQYDK2VwA0EAgU8CSktjJn+luyxUzWxm+00+
  ViqwdU/YrcitAe2dDObq9isY8ElSbERClAI9X1AZ+Ob8Uc6dNPA26bxpdroBDw==
  -----END CERTIFICATE REQUEST-----
