# The Debian package, for nfpm. packaging/dist.sh sets the variables.
name: raftzab
arch: ${ARCH}
version: ${VERSION}
version_schema: none
section: science
priority: optional
maintainer: ${MAINTAINER}
description: |
  measures Raft and Zab under the same faults
  raftzab runs Raft and Zab in a simulator and as real processes, injects the
  same faults into both, and writes data and figures. It compares them with
  etcd/raft, hashicorp/raft and ZooKeeper.
license: Apache-2.0
suggests:
  - zookeeper
  - default-jre-headless
contents:
  - { src: "${BUILD}/files/raftzab", dst: /usr/bin/raftzab, expand: true }
  - { src: "${BUILD}/files/START.txt", dst: /usr/share/doc/raftzab/START.txt, expand: true }
  - { src: "${BUILD}/files/NOTICES.txt", dst: /usr/share/doc/raftzab/NOTICES.txt, expand: true }
  - { src: "${BUILD}/files/manual", dst: /usr/share/doc/raftzab/manual, type: tree, expand: true }
  - { src: "${BUILD}/*.gz", dst: /usr/share/doc/raftzab/, expand: true }
  - { src: "${BUILD}/man/*.gz", dst: /usr/share/man/man1/, expand: true }
  - { src: "${BUILD}/files/completions/raftzab.bash", dst: /usr/share/bash-completion/completions/raftzab, expand: true }
  - { src: "${BUILD}/files/completions/_raftzab", dst: /usr/share/zsh/vendor-completions/_raftzab, expand: true }
  - { src: "${BUILD}/files/completions/raftzab.fish", dst: /usr/share/fish/vendor_completions.d/raftzab.fish, expand: true }
  - { src: packaging/copyright, dst: /usr/share/doc/raftzab/copyright, file_info: { mode: 0644 } }
  - { src: packaging/lintian-overrides, dst: /usr/share/lintian/overrides/raftzab, file_info: { mode: 0644 } }
