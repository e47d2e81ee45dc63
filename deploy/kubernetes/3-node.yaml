apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: custodyd
spec:
  replicas: 1 # never more: the other nodes belong to the other associations
  serviceName: custodyd
  updateStrategy: {type: OnDelete} # the operator chooses the moment of a restart, and can replace a pod that is not ready
  selector:
    matchLabels: {app: custodyd}
  template:
    metadata:
      labels: {app: custodyd}
    spec:
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        fsGroup: 65532
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: custodyd
          image: localhost/custodyledger:VERSION
          ports:
            - {name: peer, containerPort: 7401}
            - {name: client, containerPort: 7402}
            - {name: http, containerPort: 7403}
            - {name: public, containerPort: 8443}
          startupProbe: {httpGet: {path: /livez, port: http}, failureThreshold: 60}
          livenessProbe: {httpGet: {path: /livez, port: http}, timeoutSeconds: 5}
          readinessProbe: {httpGet: {path: /readyz, port: http}, timeoutSeconds: 5}
          resources:
            requests: {cpu: "1", memory: 1Gi}
            limits: {memory: 2Gi}
          securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
          volumeMounts:
            - {name: state, mountPath: /var/lib/custodyd}
            - {name: config, mountPath: /etc/custodyd}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - {name: state, persistentVolumeClaim: {claimName: custodyd}}
        - {name: config, projected: {sources: [{configMap: {name: custodyd}}, {configMap: {name: custodyd-genesis}}]}}
        - {name: tmp, emptyDir: {}}
---
# A drain or an autoscaler cannot know whether another association's node is away. Check that a restart is safe, and
# then delete the pod.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: custodyd
spec:
  maxUnavailable: 0%
  selector:
    matchLabels: {app: custodyd}
---
apiVersion: v1
kind: Service
metadata:
  name: custodyd
spec:
  type: LoadBalancer # of TCP: clients pin the node's own TLS key
  externalTrafficPolicy: Local # the node shares its work out by the callers' addresses
  publishNotReadyAddresses: true # a node becomes ready only after the others have reached it
  selector: {app: custodyd}
  ports:
    - {name: peer, port: 7401, targetPort: peer}
    - {name: client, port: 7402, targetPort: client}
    - {name: public, port: 443, targetPort: public} # with public.listen: 0.0.0.0:8443
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: custodyd
spec:
  podSelector:
    matchLabels: {app: custodyd}
  ingress:
    - ports: [{port: peer}, {port: client}, {port: public}]
    - ports: [{port: http}] # metrics say how much is traded, so they stay in this namespace
      from: [{podSelector: {}}]
