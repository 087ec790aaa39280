# The page starts with an empty namespace, and creates the Deployment itself.
