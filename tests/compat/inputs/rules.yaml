rules:
- name: directory
  pin: ["ldap*"]
  to: [hv01, hv02, hv03]
- apart: {tag: service}
- together: [ci1, ci2]
  price: 0.5
- exclude-nodes: [hv10]
- reserve-memory: 2g
  on: ["hv09*"]
