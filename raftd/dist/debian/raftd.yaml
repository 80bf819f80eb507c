# Settings of the service raftd. Each key is an option of 'raftd start' (man raftd-start).
# Check this file with: raftd config check --config-file /etc/raftd/raftd.yaml
#
# These values give a cluster of one member that only this machine can reach. For a cluster of several machines, set
# 'id' and 'peers' before the first start. /usr/share/doc/raftd/docs/operate/install.md has an example.
id: 1
peers: 1=http://127.0.0.1:2380
listen-client: http://127.0.0.1:2379
data-dir: /var/lib/raftd/data
