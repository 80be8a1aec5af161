# The images that simulated nodes know: docs/simulated-programs.md. The entries describe what a user of each image
# sees, and contain none of its code.

# Shells
- &busybox
  names: [busybox, registry.k8s.io/busybox]
  tags: [latest, stable*, musl, glibc, uclibc, '1', 1.2?*, 1.3?*, 1.4?*]
  memory: 1Mi
  commands: [
      '[', '[[', acpid, addgroup, adduser, adjtimex, ar, arch, arp, arping, ascii, ash, awk, base32, base64, basename,
      bc, blkdiscard, blockdev, brctl, bunzip2, busybox, bzcat, bzip2, cal, cat, chgrp, chmod, chown, chroot, chvt,
      cksum, clear, cmp, comm, cp, cpio, crc32, crond, crontab, cttyhack, cut, date, dc, dd, deallocvt, depmod, devmem,
      df, diff, dirname, dmesg, dnsdomainname, dos2unix, dpkg, dpkg-deb, du, dumpkmap, dumpleases, echo, ed, egrep, env,
      expand, expr, factor, fallocate, 'false', fatattr, fdisk, fgrep, find, findfs, flock, fold, free, freeramdisk,
      fsfreeze, fstrim, ftpd, ftpget, ftpput, fuser, getconf, getopt, getty, grep, groups, gunzip, gzip, halt, hd, head,
      hexdump, hostid, hostname, httpd, hwclock, i2cdetect, i2cdump, i2cget, i2cset, i2ctransfer, id, ifconfig, ifdown,
      ifup, inetd, init, insmod, install, ionice, iostat, ip, ipcalc, ipneigh, kill, killall, klogd, last, less, link,
      linux32, linux64, linuxrc, ln, loadfont, loadkmap, logger, login, logname, logread, losetup, ls, lsmod, lsof,
      lsscsi, lzcat, lzma, lzop, md5sum, mdev, microcom, mim, mkdir, mkdosfs, mke2fs, mkfifo, mknod, mkpasswd, mkswap,
      mktemp, modinfo, modprobe, more, mount, mountpoint, mpstat, mt, mv, nameif, nc, netstat, nice, nl, nohup, nologin,
      nproc, nsenter, nslookup, ntpd, nuke, od, openvt, partprobe, passwd, paste, patch, pgrep, pidof, ping, ping6,
      pivot_root, pkill, pmap, poweroff, printenv, printf, ps, pstree, pwd, rdate, readlink, realpath, reboot, renice,
      reset, resize, resume, rev, rm, rmdir, rmmod, route, rpm, rpm2cpio, run-init, run-parts, script, sed, sendmail,
      seq, setkeycodes, setpriv, setsid, sh, sha1sum, sha256sum, sha3sum, sha512sum, shred, shuf, sleep, sort, split,
      ssl_client, start-stop-daemon, stat, strings, stty, su, sulogin, sum, svc, svok, swapoff, swapon, switch_root,
      sync, sysctl, syslogd, tac, tail, tar, taskset, tc, tcpsvd, tee, telnet, telnetd, test, tftp, time, timeout, top,
      touch, tr, traceroute, traceroute6, tree, 'true', truncate, ts, tty, tunctl, ubirename, udhcpc, udhcpd, udpsvd,
      uevent, umount, uname, uncompress, unexpand, uniq, unix2dos, unlink, unlzma, unshare, unxz, unzip, uptime, usleep,
      uudecode, uuencode, vconfig, vi, w, watch, watchdog, wc, wget, which, who, whoami, whois, xargs, xxd, xz, xzcat,
      'yes', zcat
    ]
- &alpine
  names: [alpine]
  tags: [latest, edge, 3*]
  without: [bash, curl, dig]
  memory: 1Mi
- &debian
  names: [debian, ubuntu]
  command: [bash]
  without: [curl, dig, httpd, nc, nslookup, ping, wget]
- names: [curlimages/curl]
  command: [curl]
  user: 100
  without: [bash, dig]
- names: [bash, nicolaka/netshoot, radial/busyboxplus, registry.k8s.io/e2e-test-images/jessie-dnsutils]
- names: [registry.k8s.io/pause]
  entrypoint: [/pause]
  ports: []
  commands: []
  memory: 1Mi

# Servers
- &nginx
  names: [nginx]
  tags: [latest, stable*, mainline*, alpine*, perl, bookworm*, trixie*, '1', 1-*, 1.?*, 1.1?*, 1.2?*, 1.3?*]
  command: [nginx, -g, 'daemon off;']
  ports: [80]
  folder: /usr/share/nginx/html
  configuration: [/etc/nginx]
  files:
    /usr/share/nginx/html/index.html: |
      <!DOCTYPE html>
      <title>Welcome to nginx!</title>
      <h1>Welcome to nginx!</h1>
      <p>Wherry simulates this server.</p>
  log: ['simulated nginx: ready for connections']
  requestLog: &accessLog '${client} - - [${time}] "${method} ${path} HTTP/1.1" ${status} "${agent}"'
- <<: *nginx
  names: [registry.k8s.io/nginx-slim]
  tags: [0.?, 0.1?, 0.2?]
- <<: *nginx
  names: [nginxinc/nginx-unprivileged]
  user: 101
  ports: [8080]
- &httpd
  names: [httpd]
  tags: [latest, alpine*, bookworm*, trixie*, '2', 2-*, 2.2*, 2.4*]
  command: [httpd-foreground]
  ports: [80]
  folder: /usr/local/apache2/htdocs
  configuration: [/usr/local/apache2/conf]
  files:
    /usr/local/apache2/htdocs/index.html: |
      <h1>It works!</h1>
  log: ['simulated httpd: ready for connections']
  requestLog: *accessLog
- &redis
  names: [redis]
  tags: [latest, alpine*, bookworm*, trixie*, '?*']
  command: [redis-server]
  ports: [6379]
  log: ['simulated Redis: Ready to accept connections. The port is open, but commands need a real cluster ("wherry up").']
- names: [hashicorp/http-echo]
  entrypoint: [/http-echo]
  user: 65532
  commands: []
  flags: { listen: ':5678', text: hello-world }
  ports: ['${listen}']
  page: "${text}\n"
  requestLog: *accessLog

# The tutorials of kubernetes.io
- &bootcamp
  names: [gcr.io/google-samples/kubernetes-bootcamp, jocatalin/kubernetes-bootcamp]
  tags: [v1]
  command: [node, server.js]
  ports: [8080]
  memory: 10Mi
  files:
    /server.js: "// Wherry simulates this server. The real image has its source code here.\n"
  page: "Hello Kubernetes bootcamp! | Running on: ${HOSTNAME} | v=1\n"
  log: ['Kubernetes Bootcamp App Started At: ${time} | Running On:  ${HOSTNAME}']
  requestLog: 'Running On: ${HOSTNAME} | Total Requests: ${requests} | App Uptime: ${uptime} seconds | Log Time: ${time}'
- <<: *bootcamp
  names: ['jocatalin/kubernetes-bootcamp:v2']
  tags: [v2]
  page: "Hello Kubernetes bootcamp! | Running on: ${HOSTNAME} | v=2\n"
- &hello
  names: [gcr.io/google-samples/hello-app, us-docker.pkg.dev/google-samples/containers/gke/hello-app]
  tags: ['1.0', '2.0']
  env: { PORT: '8080' }
  ports: ['${PORT}']
  page: "Hello, world!\nVersion: 1.0.0\nHostname: ${HOSTNAME}\n"
  requestLog: *accessLog
- <<: *hello
  names: ['gcr.io/google-samples/hello-app:2.0', 'us-docker.pkg.dev/google-samples/containers/gke/hello-app:2.0']
  page: "Hello, world!\nVersion: 2.0.0\nHostname: ${HOSTNAME}\n"
- <<: *redis
  names:
    - registry.k8s.io/redis
    - gcr.io/google_samples/gb-redis-follower
    - us-docker.pkg.dev/google-samples/containers/gke/gb-redis-follower
  tags: [e2e, v1, v2]
- names:
    - gcr.io/google-samples/gb-frontend
    - gcr.io/google_samples/gb-frontend
    - us-docker.pkg.dev/google-samples/containers/gke/gb-frontend
  tags: [v3, v4, v5, v6]
  ports: [80]
  memory: 10Mi
  pages:
    /: |
      <!DOCTYPE html>
      <title>Guestbook</title>
      <h2>Guestbook</h2>
      <p>This page comes from the pod ${HOSTNAME}.</p>
      <p>Wherry simulates this server. Entries need PHP and Redis: start a real cluster with "wherry up".</p>
  requestLog: *accessLog
- names: [registry.k8s.io/hpa-example]
  tags: [latest]
  ports: [80]
  page: OK!
  cpuPerRequestMs: 100
  memory: 10Mi
  requestLog: *accessLog
- names: [registry.k8s.io/serve_hostname]
  ports: [9376]
  page: "${HOSTNAME}\n"
- names: [registry.k8s.io/goproxy]
  tags: ['0.1']
  ports: [8080]
- names: [registry.k8s.io/liveness]
  command: [/server]
  <<: &liveness { ports: [8080], pages: { /healthz: ok }, failsAfterMs: 10000 }
- names: [registry.k8s.io/e2e-test-images/agnhost]
  tags: [2.?*, 2.??*]
  entrypoint: [/agnhost]
  command: [pause]
  ports: []
  subcommands:
    liveness: *liveness
    serve-hostname: { flags: { port: '9376' }, ports: ['${port}'], page: '${HOSTNAME}' }
    netexec:
      flags: { http-port: '8080' }
      ports: ['${http-port}']
      pages: { /: 'NOW: ${time}', /hostname: '${HOSTNAME}', /healthz: '' }
      log: ['Started HTTP server on port ${http-port}']
      requestLog: '${method} ${path}'

# deploy/demo
- &demo
  names: [wherry/demo]
  tags: ['1']
  command: [node, /srv/server.mjs]
  env: { MESSAGE: Hello from Wherry, PORT: '8080' }
  ports: ['${PORT}']
  memory: 12Mi
  page: "${MESSAGE}, pod ${HOSTNAME}\n"
  log: ['listening on ${PORT}']
  requestLog: '${time} ${method} ${path}'
  unloggedPaths: [/healthz]

# The entries from here on need the option `lifelike`, and then replace those above. A change above could break the tests
# of users, so new images and new ways to fail belong here.

# Shells
- <<: *busybox
  lifelike: true
  variants: [musl, glibc, uclibc, ubuntu]
  rootFolders: [lib, lib64, proc, sys]
- <<: *alpine
  lifelike: true
  tags: [latest, edge, '3', 3.?*, 3.1?*, 3.2?*, '20??????']
  rootFolders: [lib, media, mnt, opt, proc, run, sbin, srv, sys]
- <<: *debian
  lifelike: true
  names: [debian]
  tags: [latest, stable*, oldstable*, testing*, unstable*, sid*, '?*', 1?*, jessie*, stretch*, buster*, bullseye*, bookworm*, trixie*, forky*]
- <<: *debian
  lifelike: true
  names: [ubuntu]
  tags: [latest, rolling, devel, 1?.04*, 1?.10, 2?.04*, 2?.10, trusty*, xenial*, bionic*, focal*, jammy*, noble*, resolute*]
- names: [almalinux, amazonlinux, centos, fedora, rockylinux]
  lifelike: true
  command: [bash]
- names: [hello-world]
  lifelike: true
  command: [/hello]
  files:
    /hello: "#!/bin/sh\necho 'Hello from Docker! Wherry simulates this image.'\n"
# Perl is not simulated. With this entry, its pods end instead of counting as servers.
- names: [perl]
  lifelike: true
  command: [perl, -de0]

# Load
- names: [polinux/stress]
  lifelike: true
  stress: posix
  memory: 1Mi
- names: [vish/stress]
  lifelike: true
  entrypoint: [/stress, -logtostderr]
  commands: []
  stress: vish
  memory: 1Mi

# Web servers
- &lifelikeNginx
  <<: *nginx
  lifelike: true
  tags: [latest, stable, mainline, alpine*, perl, otel, bullseye, bookworm, trixie, '1', 1.?*, 1.1?*, 1.2?, 1.2?.?, 1.3?, 1.3?.?]
  variants: &variants [alpine*, slim, perl, otel, stretch, buster, bullseye, bookworm, trixie]
  versions: {
      latest: 1.29.1, stable: 1.28.0, '1.14': 1.14.2, '1.15': 1.15.12, '1.16': 1.16.1, '1.17': 1.17.10, '1.18': 1.18.0,
      '1.19': 1.19.10, '1.20': 1.20.2, '1.21': 1.21.6, '1.22': 1.22.1, '1.23': 1.23.4, '1.24': 1.24.0, '1.25': 1.25.5,
      '1.26': 1.26.3, '1.27': 1.27.5, '1.28': 1.28.0, '1.29': 1.29.1
    }
  env: { NGINX_VERSION: '${version}' }
  headers: { Server: 'nginx/${version}' }
  outputs: { -v: 'nginx version: nginx/${version}' }
  options: { letters: '?hvVtTqs:p:e:c:g:', log: 'nginx: invalid option: "${option}"' }
  writes:
    /var/cache/nginx: 'nginx: [emerg] mkdir() "/var/cache/nginx/client_temp" failed (${errno}: ${error})'
    /var/run: 'nginx: [emerg] open() "/var/run/nginx.pid" failed (${errno}: ${error})'
  rootNeeds:
    CHOWN: 'nginx: [emerg] chown("/var/cache/nginx/client_temp", 101) failed (1: Operation not permitted)'
- <<: *lifelikeNginx
  names: [nginxinc/nginx-unprivileged]
  user: 101
  ports: [8080]
  writes:
    /tmp: 'nginx: [emerg] mkdir() "/tmp/proxy_temp" failed (${errno}: ${error})'
- <<: *httpd
  lifelike: true
  variants: *variants
  versions: { latest: 2.4.65, '2.4': 2.4.65, '2.2': 2.2.34 }
  env: { HTTPD_VERSION: '${version}' }
  headers: { Server: 'Apache/${version} (Unix)' }
  writes:
    /usr/local/apache2/logs: '(${errno})${error}: AH00099: could not create /usr/local/apache2/logs/httpd.pid'
- &echo
  names: [registry.k8s.io/echoserver, kicbase/echo-server]
  lifelike: true
  ports: [8080]
  page: "Hostname: ${HOSTNAME}\nClient: ${client}\n${method} ${path} HTTP/1.1\nWherry simulates this server, and shows no headers.\n"
  requestLog: *accessLog
- <<: *echo
  names: [traefik/whoami, containous/whoami]
  entrypoint: [/whoami]
  commands: []
  flags: { port: '80' }
  ports: ['${port}']
- <<: *demo
  lifelike: true
  cpuPerRequestMs: 1

# Databases
- <<: *redis
  lifelike: true
  variants: *variants
- names: [mysql]
  lifelike: true
  tags: [latest, lts*, innovation*, oracle*, debian, 5*, 8*, 9*, 2?*]
  command: [mysqld]
  ports: [3306]
  memory: 100Mi
  needsEnv:
    anyOf: [MYSQL_ROOT_PASSWORD, MYSQL_ROOT_PASSWORD_FILE, MYSQL_ALLOW_EMPTY_PASSWORD, MYSQL_RANDOM_ROOT_PASSWORD]
    log: |-
      [ERROR] [Entrypoint]: Database is uninitialized and password option is not specified
      You need to specify one of MYSQL_ROOT_PASSWORD, MYSQL_ALLOW_EMPTY_PASSWORD and MYSQL_RANDOM_ROOT_PASSWORD
  log: ['simulated MySQL: ready for connections. The port is open, but queries and data files need a real cluster ("wherry up").']
- names: [mariadb]
  lifelike: true
  command: [mariadbd]
  ports: [3306]
  memory: 50Mi
  needsEnv:
    anyOf: [
        MARIADB_ROOT_PASSWORD, MARIADB_ROOT_PASSWORD_FILE, MARIADB_ROOT_PASSWORD_HASH, MARIADB_ROOT_PASSWORD_HASH_FILE,
        MARIADB_ALLOW_EMPTY_ROOT_PASSWORD, MARIADB_RANDOM_ROOT_PASSWORD, MYSQL_ROOT_PASSWORD, MYSQL_ROOT_PASSWORD_FILE,
        MYSQL_ALLOW_EMPTY_PASSWORD, MYSQL_RANDOM_ROOT_PASSWORD
      ]
    log: |-
      [ERROR] [Entrypoint]: Database is uninitialized and password option is not specified
      You need to specify one of MARIADB_ROOT_PASSWORD, MARIADB_ALLOW_EMPTY_ROOT_PASSWORD and MARIADB_RANDOM_ROOT_PASSWORD
  log: ['simulated MariaDB: ready for connections. The port is open, but queries and data files need a real cluster ("wherry up").']
- names: [postgres]
  lifelike: true
  tags: [latest, alpine*, bullseye, bookworm, trixie, 9*, 1?*, 2?*]
  variants: *variants
  command: [postgres]
  ports: [5432]
  memory: 20Mi
  log:
    - 'simulated PostgreSQL: ready to accept connections. The port is open, but queries and data files need a real cluster ("wherry up").'
    - 'Wherry does not simulate the check of POSTGRES_PASSWORD. Without this variable, the real image exits.'
