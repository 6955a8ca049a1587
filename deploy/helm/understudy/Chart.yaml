apiVersion: v2
name: understudy
description: Redis failover controller that runs your programs on exactly one node
type: application
version: 0.9.0
appVersion: 0.9.0
kubeVersion: ">=1.25.0-0"
keywords: [redis, valkey, failover]
