heartbeat-interval: 500
election-timeout: 5000
