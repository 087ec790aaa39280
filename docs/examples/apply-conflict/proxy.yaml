apiVersion: v1
kind: ConfigMap
metadata:
  name: proxy
  namespace: shop
data:
  upstream: web
  proxy.conf: |
    client_max_body_size 1m;
    gzip on;
    keepalive_timeout 65s;
    proxy_read_timeout 30s;
