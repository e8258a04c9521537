rules:
- name: licence
  pin: [db]
  to: [n1, n2]
