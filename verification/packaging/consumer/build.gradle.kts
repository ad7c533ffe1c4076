plugins {
    application
}

// README

java {
    modularity.inferModulePath = true
}

application {
    mainClass = "consumer.Counter"
}
