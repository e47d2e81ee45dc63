# A pod from which you fetch the recovery sheet, once; docs/association/install.md has the steps.
# The node's own image has no shell. Delete this pod before you found the node.
apiVersion: v1
kind: Pod
metadata:
  name: custodyd-sheet
spec:
  restartPolicy: Never
  automountServiceAccountToken: false
  securityContext:
    runAsNonRoot: true
    runAsUser: 65532
    fsGroup: 65532
    fsGroupChangePolicy: OnRootMismatch
    seccompProfile: {type: RuntimeDefault}
  containers:
    - name: sheet
      image: busybox
      command: [sleep, "3600"]
      securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
      volumeMounts:
        - {name: state, mountPath: /state}
  volumes:
    - {name: state, persistentVolumeClaim: {claimName: custodyd}}
