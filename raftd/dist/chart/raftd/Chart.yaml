apiVersion: v2
name: raftd
description: A key-value store with etcd's API that repairs itself and explains its problems
type: application
version: 0.7.0
appVersion: "0.7.0"
keywords: [etcd, raft, key-value]
