# Added to docker-compose.yml by cluster.sh: nothing that a node sends or looks up leaves its container.
x-node: &node
  environment:
    MAILNODE_DNS: 127.0.0.1:9
    MAILNODE_RELAY: 127.0.0.1:9

services:
  node1: *node
  node2: *node
  node3: *node
