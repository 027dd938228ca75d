# Turns the cluster of docker-compose.yml into two servers and a witness (docs/guide/two-servers.md). From the top of
# the repository, with new volumes:
#
#   export COMPOSE_FILE=docker-compose.yml:docker/two-servers.yml
#   docker-compose up -d
#   docker-compose kill node2; docker-compose exec node1 mailnode status
#
# node3 is the witness. It opens no port for clients, so it fails the balancer's checks and gets no connection.

services:
  node3:
    environment:
      MAILNODE_WITNESS: "true"
      # A witness is refused until there are two full nodes.
      JOIN_AFTER: node2
    healthcheck:
      test: ["CMD", "mailnode", "status"]
      interval: 30s
      timeout: 10s
      start_period: 60s
