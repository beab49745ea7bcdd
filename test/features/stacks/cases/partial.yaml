# If the last label is wrong, none of the services may be created.
services:
  one: { image: skep-test/web, deploy: { replicas: 0 } }
  two: { image: skep-test/web, deploy: { replicas: 0 } }
  three: { image: skep-test/web, deploy: { replicas: 0 } }
  four: { image: skep-test/web, deploy: { replicas: 0, labels: { skep.lb.sticky: true } } }
