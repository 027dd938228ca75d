# A cluster of three on one machine, behind a load balancer: to try out what the loss of a node does. In earnest the nodes stand on
# three machines, each with a container or the plain binary, and clients find them by DNS or by a balancer like this one.
#
# The cluster's host name and first domain come from the file .env beside this one. Write it before the first start:
#   MAIL_HOSTNAME=mail.example.org
#   MAIL_DOMAIN=example.org
#
#   docker-compose up -d                                          (or: docker compose up -d)
#   docker-compose exec node1 mailnode setup --link               a link to the setup wizard; or, without a browser:
#   docker-compose exec node1 cat /var/lib/mailnode/initial-password    the administrator's password
#   docker-compose exec node1 mailnode account add ann@example.org
#   docker-compose exec node1 mailnode backup set /var/backups/mailnode
#   docker-compose kill node2; docker-compose exec node3 mailnode status
#
# A node whose volume is lost joins again by itself once it is removed from the cluster:
#   docker-compose exec node2 mailnode node remove node1 --wait
#
# What is published can be chosen in .env too, as MAIL_ADDRESS=127.0.0.1 SMTP_PORT=2525 IMAPS_PORT=9993, and so can
# the first three bytes of the inner network, as MAIL_NETWORK=10.1.2.

x-node: &node
  image: ${MAIL_IMAGE:-mailnode}
  build: .
  entrypoint: ["/usr/local/bin/mailnode-in-compose"]
  init: true
  restart: unless-stopped
  # Sessions are told and everything is made durable before it ends.
  stop_grace_period: 30s
  depends_on:
    backup-directory:
      condition: service_completed_successfully

# A directory of the host, because `docker-compose down -v` deletes volumes. MAIL_BACKUP in .env names another one.
x-backup: &backup ${MAIL_BACKUP:-./backup}:/var/backups/mailnode

x-environment: &environment
  MAILNODE_HOSTNAME: ${MAIL_HOSTNAME:-mail.example.org}
  MAILNODE_DOMAIN: ${MAIL_DOMAIN:-example.org}
  # The balancer tells the clients' addresses; from anywhere else such a header is not believed.
  MAILNODE_PROXY_PROTOCOL_FROM: ${MAIL_NETWORK:-10.217.25}.250
  INVITATIONS: /var/lib/mailnode-invitations

services:
  # Docker creates that directory for root. This gives it to the nodes' user while it is empty.
  backup-directory:
    image: ${MAIL_IMAGE:-mailnode}
    build: .
    user: root
    network_mode: none
    working_dir: /var/backups/mailnode
    entrypoint: ["sh", "-c", "find . -maxdepth 0 -empty -exec chown mailnode: {} + || true"]
    volumes:
      - *backup

  node1:
    <<: *node
    hostname: node1
    environment:
      <<: *environment
      MAILNODE_NAME: node1
      # Not in its own volume: a node1 that has lost that must not begin a second cluster.
      MAILNODE_CLUSTER_MARKER: /var/lib/mailnode-invitations/cluster
      MAILNODE_ADVERTISE: node1:7025
    volumes:
      - node1:/var/lib/mailnode
      - invitations:/var/lib/mailnode-invitations
      - *backup

  node2:
    <<: *node
    hostname: node2
    environment:
      <<: *environment
      MAILNODE_NAME: node2
      MAILNODE_ADVERTISE: node2:7025
      MAILNODE_JOIN: node1:7025
    volumes:
      - node2:/var/lib/mailnode
      - invitations:/var/lib/mailnode-invitations
      - *backup

  node3:
    <<: *node
    hostname: node3
    environment:
      <<: *environment
      MAILNODE_NAME: node3
      MAILNODE_ADVERTISE: node3:7025
      MAILNODE_JOIN: node1:7025
    volumes:
      - node3:/var/lib/mailnode
      - invitations:/var/lib/mailnode-invitations
      - *backup

  haproxy:
    image: mailnode-haproxy
    build: docker/haproxy
    restart: unless-stopped
    networks:
      default:
        ipv4_address: ${MAIL_NETWORK:-10.217.25}.250
    # IPv4 only: Docker's proxy would pass on IPv6 clients from the gateway's address, whose mail is not checked.
    ports:
      - "${MAIL_ADDRESS-0.0.0.0}:${SMTP_PORT-25}:25"
      - "${MAIL_ADDRESS-0.0.0.0}:${SUBMISSION_PORT-587}:587"
      - "${MAIL_ADDRESS-0.0.0.0}:${SUBMISSIONS_PORT-465}:465"
      - "${MAIL_ADDRESS-0.0.0.0}:${IMAP_PORT-143}:143"
      - "${MAIL_ADDRESS-0.0.0.0}:${IMAPS_PORT-993}:993"
      - "${MAIL_ADDRESS-0.0.0.0}:${POP3_PORT-110}:110"
      - "${MAIL_ADDRESS-0.0.0.0}:${POP3S_PORT-995}:995"
      - "${MAIL_ADDRESS-0.0.0.0}:${MANAGESIEVE_PORT-4190}:4190"
      - "${MAIL_ADDRESS-0.0.0.0}:${HTTP_PORT-80}:80"
      - "${MAIL_ADDRESS-0.0.0.0}:${HTTPS_PORT-443}:443"

volumes:
  node1:
  node2:
  node3:
  invitations:

networks:
  default:
    ipam:
      config:
        # Known beforehand, so that the nodes can be told the balancer's address.
        - subnet: ${MAIL_NETWORK:-10.217.25}.0/24
