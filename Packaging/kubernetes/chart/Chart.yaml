apiVersion: v2
name: sunny
description: One region of a Sunny payment gateway, with its members and edges.
# Helm cannot read the file VERSION, so a test keeps these two equal to it.
version: 0.6.0
appVersion: "0.6.0"
# For the sleep before a pod stops.
kubeVersion: ">=1.30.0-0"
