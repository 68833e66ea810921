apiVersion: v2
name: hongyan
description: Self-hosted instant messaging. One node with a volume, or several on PostgreSQL and a bucket.
type: application
version: 0.7.0
appVersion: 0.7.0
kubeVersion: ">=1.25.0-0"
