create table orders (number int primary key, v1 boolean);
