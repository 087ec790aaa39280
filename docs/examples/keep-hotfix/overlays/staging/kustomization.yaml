resources:
  - ../../base
namespace: shop-staging
images:
  - name: registry.example.com/web
    newTag: "1.6"
