{"dns": "None", "replicas": 1, "image": "registry.example.com/queue:3.1.0"}
