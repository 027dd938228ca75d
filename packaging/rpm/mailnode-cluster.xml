<?xml version="1.0" encoding="utf-8"?>
<service>
  <short>mailnode cluster</short>
  <description>Replication between the nodes of a mailnode cluster. Admit only the other nodes.</description>
  <port protocol="udp" port="7025"/>
</service>
