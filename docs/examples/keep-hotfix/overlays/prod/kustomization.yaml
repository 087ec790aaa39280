resources:
  - ../../base
namespace: shop
images:
  - name: registry.example.com/web
    newTag: "1.5"
