# Patterns of random objects for RandomWrites. A key that ends in ! is always there; `any` is a choice.
metadata:
  labels: {tier: {any: [web, db]}, team: {any: [a, b, ""]}}
  annotations: {note: {any: [one, two]}}
  finalizers: [example.com/a, example.com/b, example.com/c]
  ownerReferences:
    - {apiVersion!: example.com/v1, kind!: Owner, name!: {any: [first, other]}, uid!: u1}
    - {apiVersion!: example.com/v1, kind!: Owner, name!: second, uid!: u2, blockOwnerDeletion: {any: [true, false]}}

subjects:
  - apiVersion: v1
    kind: ConfigMap
    plural: configmaps
    pattern:
      data: {a: &text {any: [one, two, ""]}, b: *text, c.d: *text}
      binaryData: {e: {any: [AAEC, /w==, ""]}}

  - apiVersion: apps/v1
    kind: Deployment
    plural: deployments
    subresources: [status, scale]
    pattern:
      spec!:
        replicas: &count {any: [0, 1, 2, 3]}
        minReadySeconds: *count
        selector!: {matchLabels!: {app!: web}}
        strategy: {rollingUpdate: {maxSurge: {any: [1, 50%]}, maxUnavailable: {any: [0, 10%]}}}
        template!:
          metadata!: {labels!: {app!: web, track: {any: [stable, canary]}}}
          spec!:
            nodeSelector: {disk: *text, zone: *text}
            tolerations: [{key!: a, operator!: Exists}, {key!: b, value: one}]
            volumes:
              - {name!: cache, emptyDir!: {sizeLimit: {any: [1024Mi, 0.5Gi, 1e3, "12e6", 1500]}}}
              - {name!: files, configMap!: {name!: files, defaultMode: 0440}}
            containers!:
              - name!: main
                image!: &image {any: ["web:1", "web:2"]}
                args: [a, b, c]
                env: &env [{name!: A, value: *text}, {name!: B, value: *text}, {name!: C, value: *text}]
                ports:
                  - {containerPort!: 80, name: http, protocol: TCP}
                  - {containerPort!: 53, protocol!: UDP}
                resources:
                  requests: {cpu: {any: [0.5, 100m, 1000m, "0.0001"]}, memory: {any: [64Mi, 1.5Ki, 0.1Ki, 1000k]}}
                readinessProbe: {httpGet!: {port!: {any: [80, http]}}, periodSeconds: *count}
              - {name!: side, image!: *image, env: *env, stdin: {any: [true, false]}}
              - {name!: third, image!: *image}
      status:
        observedGeneration: *count
        conditions:
          - type!: Available
            status!: &truth {any: ["True", "False"]}
            lastUpdateTime: {any: ["2025-01-02T03:04:05Z", "2025-01-02T05:04:05.5+02:00"]}
          - {type!: Progressing, status!: *truth, reason: *text}

  - apiVersion: v1
    kind: Service
    plural: services
    pattern:
      spec!:
        clusterIP!: None
        selector!: {app!: {any: [web, db]}, tier: *text}
        publishNotReadyAddresses: {any: [true, false]}
        ports:
          - {name!: http, port!: 80, targetPort: {any: [8080, web]}}
          - {name!: dns, port!: 53, protocol!: UDP}
          - {name!: tls, port!: 443, protocol: TCP, appProtocol: https}

  - apiVersion: v1
    kind: ServiceAccount
    plural: serviceaccounts
    pattern:
      automountServiceAccountToken: {any: [true, false]}
      secrets: [{name!: a}, {name!: b}, {name!: c}]
      imagePullSecrets: [{name!: a}, {name!: b}]

  - apiVersion: example.com/v1
    kind: Gadget
    plural: gadgets
    subresources: [status, scale]
    pattern:
      spec!:
        replicas!: *count
        mode: {any: [fast, slow]}
        ratio: {any: [0.5, 2]}
        note: {any: [one, null]}
        limit: {any: [1, 50%]}
        tags: [a, b, c, d]
        steps: [1, 2, 3]
        point: {left: *count, top: *count}
        sizes: {small: {width: *count, height: *count}, large: {width: *count}}
        routes:
          - {host!: a, port: 80, weight: *count, paths: [/, /api]}
          - {host!: a, port!: 443, weight: *count}
          - {host!: b, weight: *count}
        free: {one: {any: [1, text, [1, 2], {two: *text, three: {four: *count}}]}, five: {six: *text}}
        embedded: {apiVersion!: v1, kind!: Thing, metadata: {name!: a, labels: {b: *text}}, data: {c: *text}}
      status:
        replicas: *count
        phase: *text

definition:
  apiVersion: apiextensions.k8s.io/v1
  kind: CustomResourceDefinition
  metadata: {name: gadgets.example.com}
  spec:
    group: example.com
    scope: Namespaced
    names: {kind: Gadget, plural: gadgets}
    versions:
      - &version
        name: v1
        served: true
        storage: true
        subresources:
          status: {}
          scale: {specReplicasPath: .spec.replicas, statusReplicasPath: .status.replicas}
        schema:
          openAPIV3Schema:
            type: object
            properties:
              spec:
                type: object
                properties:
                  replicas: {type: integer, minimum: 0, default: 1}
                  mode: {type: string, enum: [fast, slow], default: slow}
                  ratio: {type: number, maximum: 2.5}
                  note: {type: string, nullable: true}
                  limit: {x-kubernetes-int-or-string: true}
                  tags: {type: array, items: {type: string}, x-kubernetes-list-type: set}
                  steps: {type: array, items: {type: integer}}
                  point:
                    type: object
                    x-kubernetes-map-type: atomic
                    properties: {left: {type: integer}, top: {type: integer}}
                  sizes:
                    type: object
                    additionalProperties:
                      type: object
                      properties: {width: {type: integer}, height: {type: integer, default: 7}}
                  routes:
                    type: array
                    x-kubernetes-list-type: map
                    x-kubernetes-list-map-keys: [port, host]
                    items:
                      type: object
                      required: [host]
                      properties:
                        host: {type: string}
                        port: {type: integer, default: 80}
                        weight: {type: integer}
                        paths: {type: array, items: {type: string}, x-kubernetes-list-type: set}
                  free: {type: object, x-kubernetes-preserve-unknown-fields: true}
                  embedded:
                    type: object
                    x-kubernetes-embedded-resource: true
                    x-kubernetes-preserve-unknown-fields: true
              status:
                type: object
                properties: {replicas: {type: integer}, phase: {type: string}}
      - {<<: *version, name: v2, storage: false}
