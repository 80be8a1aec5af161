apiVersion: example.com/v1
kind: Unknown
metadata: {name: m}
