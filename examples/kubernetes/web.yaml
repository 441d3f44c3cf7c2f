# Ten web processes behind one address: see docs/kubernetes/workloads.md. Nodes need Node.js.
apiVersion: v1
kind: Service
metadata:
  name: web
spec:
  type: NodePort
  selector: {app: web}
  ports:
    - {name: http, port: 8080, targetPort: http, nodePort: 30080}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: web
data:
  server.js: |
    const {PORT, POD_IP, VERSION, HOSTNAME} = process.env;
    const server = require('http').createServer((request, response) => {
      response.end(`version ${VERSION} from ${HOSTNAME}\n`);
    });
    // The node assigns PORT, so that many of these processes fit on one machine.
    server.listen(PORT, POD_IP, () => console.log(`version ${VERSION} listens on ${PORT}`));
    process.on('SIGTERM', () => server.close(() => process.exit(0)));
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
spec:
  replicas: 10
  selector:
    matchLabels: {app: web}
  template:
    metadata:
      labels: {app: web}
    spec:
      containers:
        - name: web
          image: node # Only shown: the command is a program of the node.
          command: [node, '$(CONTAINER_ROOT)/app/server.js']
          env:
            - {name: VERSION, value: '1'}
          ports:
            - {name: http, containerPort: 8080}
          readinessProbe:
            httpGet: {path: /, port: http}
          # Other nodes learn late that a pod ends if they are busy, or if their member has just failed.
          lifecycle:
            preStop: {sleep: {seconds: 5}}
          volumeMounts:
            - {name: program, mountPath: /app}
      volumes:
        - name: program
          configMap: {name: web}
