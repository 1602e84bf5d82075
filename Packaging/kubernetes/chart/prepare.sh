# Prepares a member's volume before each start.

# Files follow the Secret, also back to an earlier state. Only those that the node renews are
# kept where they are newer: its data, its vault, and with a signer its certificates.
unpack() { tar -xf /run/sunny/node/files --warning=none "$@"; }
unpack node.yaml
set -- --anchored --exclude=data --exclude=vault
while read -r line || [ "$line" ]; do
  case ${line%%#*} in
  *signer*) set -- "$@" '--exclude=*.crt' '--exclude=*.key' '--exclude=*.pem' ;;
  esac
done <node.yaml
unpack "$@"
unpack --keep-newer-files

# The mark of a first start must never reach a lost disk, so it needs the ConfigMap first-start.
if [ -e /run/sunny/first-start/yes ] && [ -d data ] && [ ! -e data/seat ]; then
  : >data/first-start
fi

# A member without the vault's keys gets them from a running one. The kubelet retries.
settings=$(sunny config show node.yaml)
case $settings in
*pkcs11:*) [ -e vault/keyring ] || sunny vault enroll --config node.yaml ;;
esac
