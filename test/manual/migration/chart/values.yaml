# Each upgrade changes this value, and with it the Secret and the pod.
edition: first
