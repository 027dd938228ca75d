"""What every Python test and benchmark needs to run nodes on loopback: the process, clients, a next hop, a name server.

A folder whose scripts import this package has a symbolic link `harness` to it, so they need no search path.
"""
