billing.url: ${URL:local}
balsa:
  cluster: billing
  node:
    id: ${NODE_ID}
    data: ${DATA}/${NODE_ID}
    coordination: true
    members:
      1: ${PEER_1}
      2: ${PEER_2}
      3: ${PEER_3}
    self-managed.voters: 3
  endpoint.listen: ${ENDPOINT}
