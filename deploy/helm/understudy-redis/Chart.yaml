apiVersion: v2
name: understudy-redis
description: Redis pods and their FailoverGroup, for the Understudy controller
type: application
version: 0.9.0
appVersion: 0.9.0
kubeVersion: ">=1.25.0-0"
keywords: [redis, valkey, failover]
