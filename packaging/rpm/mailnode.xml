<?xml version="1.0" encoding="utf-8"?>
<service>
  <short>mailnode</short>
  <description>SMTP, submission, IMAP, POP3, ManageSieve, and HTTP for webmail, JMAP, CalDAV and CardDAV.</description>
  <port protocol="tcp" port="25"/>
  <port protocol="tcp" port="465"/>
  <port protocol="tcp" port="587"/>
  <port protocol="tcp" port="143"/>
  <port protocol="tcp" port="993"/>
  <port protocol="tcp" port="110"/>
  <port protocol="tcp" port="995"/>
  <port protocol="tcp" port="4190"/>
  <port protocol="tcp" port="80"/>
  <port protocol="tcp" port="443"/>
</service>
