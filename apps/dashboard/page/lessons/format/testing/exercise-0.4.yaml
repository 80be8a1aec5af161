title: A program ends again and again
topic: Containers
level: Beginner
keywords: [CrashLoopBackOff, exit code 1, logs]
task: The container of toy-shop starts, ends at once, and is started again. Find out what it lacks.
look: kubectl -n $NAMESPACE logs deployment/toy-shop
hints:
  - Kubernetes knows only the exit code. The program has written the reason into its log.
  - The program needs the environment variable DATABASE_URL. Any value will do.
cause: The Deployment does not set the variable DATABASE_URL, and the program exits without it.
solution: kubectl -n $NAMESPACE set env deployment/toy-shop DATABASE_URL=postgres://db/shop
explanation: >-
  The kubelet restarts a container that ends, and waits longer each time. The status CrashLoopBackOff names this wait,
  not the cause. The cause is in the exit code and in the last lines of the log.
goal: { type: ready }
apps:
  - name: toy-shop
    script: |
      if (!process.env.DATABASE_URL) { console.error('FATAL: DATABASE_URL is not set'); process.exit(1); }
    simulated:
      withoutEnv:
        DATABASE_URL: { ready: false, exit: { code: 1 }, log: ['FATAL: DATABASE_URL is not set'] }
