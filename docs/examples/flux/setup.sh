# This example needs no cluster, only a repository with the branch main.
git init --quiet --initial-branch main
git add apps clusters
git -c user.name=Example -c user.email=example@example.com commit --quiet --message "Deploy the shop"
git switch --quiet --create my-change
